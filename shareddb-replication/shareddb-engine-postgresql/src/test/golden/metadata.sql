DO $$ BEGIN
PERFORM pg_advisory_xact_lock(0); -- IF NOT EXISTS does not see a table that is still being created.
CREATE TABLE IF NOT EXISTS public.tokens (id text PRIMARY KEY, name text NOT NULL, scope text NOT NULL,
    hash text NOT NULL UNIQUE, created_by text NOT NULL, created_millis bigint NOT NULL,
    expires_millis bigint, used_millis bigint);
CREATE TABLE IF NOT EXISTS public.secrets (name text COLLATE "C", version integer, sealed bytea NOT NULL,
    changed_by text NOT NULL, changed_millis bigint NOT NULL, read_by text, read_millis bigint,
    PRIMARY KEY (name, version));
CREATE TABLE IF NOT EXISTS public.audit (number bigint PRIMARY KEY, entry text NOT NULL,
    hash text NOT NULL);
CREATE TABLE IF NOT EXISTS public.audit_head (id integer PRIMARY KEY, number bigint NOT NULL,
    hash text NOT NULL, seal bytea NOT NULL);
CREATE TABLE IF NOT EXISTS public.requests (id text PRIMARY KEY, sealed bytea NOT NULL,
    expires_millis bigint NOT NULL);
CREATE INDEX IF NOT EXISTS requests_expiry ON public.requests (expires_millis);
CREATE TABLE IF NOT EXISTS public.logouts (id text PRIMARY KEY, expires_millis bigint NOT NULL);
END $$;
