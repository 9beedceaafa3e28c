-- Publications, replica identities and the less common scalar types, for DumpIT.
ALTER SCHEMA public OWNER TO halcyon;
CREATE SCHEMA depot;
CREATE TABLE depot.shelf (mask varbit PRIMARY KEY, rent money, reader macaddr, wide macaddr8, place point, label xml);
CREATE INDEX ON depot.shelf USING gist (place);
INSERT INTO depot.shelf VALUES (B'0110', '-1234.5', '0a1b2c3d4e5f', '0a1b2c3d4e5f6071', '(0.1,-2)', '<a b="1">&amp;</a>');
CREATE TABLE parcel (id int PRIMARY KEY, code int NOT NULL, town text);
CREATE UNIQUE INDEX parcel_code ON parcel (code);
ALTER TABLE parcel REPLICA IDENTITY USING INDEX parcel_code;
CREATE TABLE note (body text);
ALTER TABLE note REPLICA IDENTITY FULL;
CREATE PUBLICATION listed FOR TABLE parcel (id, code) WHERE (code > 0), note WITH (publish = 'insert, update');
CREATE PUBLICATION stored FOR TABLES IN SCHEMA depot WITH (publish_via_partition_root);
CREATE PUBLICATION whole FOR ALL TABLES;
COMMENT ON PUBLICATION listed IS 'for the warehouse';
