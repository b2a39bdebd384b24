-- Defines :tables, the relations whose data moves. A table streams if a subscription can identify its rows.
-- The condition selects the user's rows in a table of an extension.
SELECT $$(
  SELECT c.*, c.oid::regclass::text AS name, condition,
    relkind = 'r' AND relpersistence = 'p' AND condition IS NULL AND (
      relreplident = 'f' AND generated = '{}' OR EXISTS (
        SELECT FROM pg_index WHERE indrelid = c.oid AND indisvalid AND indimmediate AND NOT indkey::int2[] && generated
          AND (indisreplident OR indisprimary AND relreplident = 'd'))) AS streams
  FROM pg_class c
    LEFT JOIN (SELECT unnest(extconfig) AS oid, unnest(extcondition) AS condition FROM pg_extension) e USING (oid),
    LATERAL (SELECT ARRAY(SELECT attnum FROM pg_attribute WHERE attrelid = c.oid AND attgenerated <> '')) a (generated)
  WHERE relkind IN ('r', 'S', 'm')
    AND relnamespace IN (SELECT oid FROM pg_namespace WHERE nspname !~ '^(pg_|information_schema$)')
    AND (condition IS NOT NULL
      OR NOT EXISTS (SELECT FROM pg_depend WHERE classid = c.tableoid AND objid = c.oid AND deptype = 'e'))
) tables$$ AS tables \gset
