-- A database in an old encoding, which only a superuser can move. This file runs after postgresql.sql.
CREATE DATABASE legacy OWNER app TEMPLATE template0 ENCODING 'LATIN1' LOCALE 'C';
\connect legacy
\encoding UTF8
ALTER DATABASE legacy SET app.tenant = 'first';
ALTER DATABASE legacy SET standard_conforming_strings = off;
CREATE EXTENSION pg_buffercache;
CREATE EXTENSION fuzzystrmatch;
REVOKE EXECUTE ON FUNCTION soundex FROM PUBLIC;
SET ROLE app;
CREATE TABLE "größe" (tenant text PRIMARY KEY);
INSERT INTO "größe" VALUES ('first'), ('ÿ'), ('Ã¶'), (chr(129));
ALTER TABLE "größe" ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
CREATE POLICY tenant ON "größe" USING (tenant = current_setting('app.tenant'));
GRANT SELECT ON "größe" TO readers WITH GRANT OPTION;
SET ROLE readers;
GRANT SELECT ON "größe" TO "postgres-report";
