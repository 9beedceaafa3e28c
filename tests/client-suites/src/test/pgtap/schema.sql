-- What the pgTAP tests beside this file examine.
create schema shop;
create type shop.size as enum ('small', 'large');
create domain shop.price as numeric check (value >= 0);
create table shop.makers (id int primary key, name text not null unique);
create table shop.items (
  id int primary key,
  maker int references shop.makers,
  label varchar(20) default 'new',
  stock int default 0 check (stock >= 0));
create index items_maker on shop.items (maker);
create sequence shop.tickets;
create view shop.sold_out as select id from shop.items where stock = 0;
create function shop.twice(int) returns int language sql immutable strict as 'select 2 * $1';
create function shop.keep() returns trigger language plpgsql as $$ begin raise 'kept'; end $$;
create trigger keep before delete on shop.makers for each row execute function shop.keep();
create policy in_stock on shop.items for select using (stock > 0);
insert into shop.makers values (1, 'Ada'), (2, 'Bo');

create schema xunit;
create function xunit.setup_item() returns setof text language plpgsql as $$
begin
  insert into shop.items (id, maker) values (1, 1);
end $$;
create function xunit.test_restocking() returns setof text language plpgsql as $$
begin
  update shop.items set stock = 5;
  return next is_empty('select * from shop.sold_out');
end $$;
create function xunit.test_sold_out() returns setof text language sql as $$
  select set_eq('select id from shop.sold_out', array[1])
$$;
