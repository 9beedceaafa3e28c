select * from entry order by id;
select * from ranked order by id;
select id from entry where to_tsvector('search.plain', body) @@ to_tsquery('search.plain', 'crêpe');
select oprname, oprcode, oprcom::regoperator, oprnegate::regoperator, oprrest from pg_operator where oid > 16383 order by 1;
\do public.=~=
\dC mood
\dF+ search.plain
\dFd search.*
