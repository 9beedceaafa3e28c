CREATE TABLE IF NOT EXISTS saga_orders (
  id text PRIMARY KEY,
  cents bigint NOT NULL,
  state text NOT NULL
);

-- No constraint keeps an order from appearing twice in these two: the saga's transactions do.
CREATE TABLE IF NOT EXISTS saga_stock_movements (
  id uuid PRIMARY KEY DEFAULT gen_random_uuid(),
  order_id text NOT NULL,
  quantity int NOT NULL
);
CREATE TABLE IF NOT EXISTS saga_shipments (
  id uuid PRIMARY KEY DEFAULT gen_random_uuid(),
  order_id text NOT NULL
);

-- The payment provider's own records.
CREATE TABLE IF NOT EXISTS saga_payments (
  idempotency_key text PRIMARY KEY,
  charged_cents bigint NOT NULL,
  approved boolean NOT NULL,
  requests int NOT NULL
);
