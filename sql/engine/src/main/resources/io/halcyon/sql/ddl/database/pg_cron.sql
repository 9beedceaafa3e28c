-- What CREATE EXTENSION pg_cron runs. CronObjects lists the same objects, and
-- docs/internals/scheduled-sql.md explains them.
CREATE SCHEMA cron;
CREATE SEQUENCE cron.jobid_seq;
CREATE SEQUENCE cron.runid_seq;
-- Never used for values. Its storage id tells this database from its copies.
CREATE SEQUENCE cron.origin_seq;

-- A trigger assigns jobid, so that a row which brings its own is known to come from a dump.
CREATE TABLE cron.job (
  jobid bigint PRIMARY KEY,
  schedule text NOT NULL,
  command text NOT NULL,
  nodename text NOT NULL DEFAULT 'localhost',
  nodeport integer NOT NULL DEFAULT 5432,
  database text NOT NULL DEFAULT pg_catalog.current_database(),
  username text NOT NULL DEFAULT CURRENT_USER,
  active boolean NOT NULL DEFAULT true,
  jobname text,
  CONSTRAINT jobname_username_uniq UNIQUE (jobname, username));

CREATE TABLE cron.job_run_details (
  jobid bigint,
  runid bigint PRIMARY KEY DEFAULT pg_catalog.nextval('cron.runid_seq'),
  job_pid integer,
  database text,
  username text,
  command text,
  status text,
  return_message text,
  start_time timestamptz,
  end_time timestamptz);
CREATE INDEX job_run_details_jobid_runid_idx ON cron.job_run_details (jobid, runid);

-- What a job's names meant when they were given. Only triggers write it, and only the scheduler
-- writes job_state, so that runs never conflict with the transactions of users.
CREATE TABLE cron.job_binding (
  jobid bigint PRIMARY KEY,
  origin text NOT NULL,
  role_id bigint NOT NULL,
  database_id bigint NOT NULL, -- 0 for this database
  since_millis bigint NOT NULL);

CREATE TABLE cron.job_state (
  jobid bigint PRIMARY KEY,
  origin text NOT NULL,
  job integer NOT NULL, -- as in SHOW JOBS
  claimed_millis bigint NOT NULL,
  runid bigint NOT NULL, -- 0 between runs
  runs bigint NOT NULL,
  failures integer NOT NULL,
  last_sqlstate text NOT NULL);

ALTER TABLE cron.job ENABLE ROW LEVEL SECURITY;
ALTER TABLE cron.job_run_details ENABLE ROW LEVEL SECURITY;
ALTER TABLE cron.job_binding ENABLE ROW LEVEL SECURITY;
ALTER TABLE cron.job_state ENABLE ROW LEVEL SECURITY;
CREATE POLICY cron_job_policy ON cron.job USING (username = CURRENT_USER);
CREATE POLICY cron_job_run_details_policy ON cron.job_run_details USING (username = CURRENT_USER);
GRANT SELECT ON cron.job, cron.jobid_seq, cron.runid_seq TO PUBLIC;
GRANT SELECT, DELETE ON cron.job_run_details TO PUBLIC;

-- Raises an error unless a job with these values could run.
CREATE FUNCTION cron.check_job(schedule text, database text, username text) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  role_id oid := halcyon_cron_role(username);
BEGIN
  PERFORM halcyon_cron_check(schedule);
  IF role_id IS NULL THEN
    RAISE undefined_object USING MESSAGE = format('role "%s" does not exist', username);
  ELSIF NOT (SELECT rolcanlogin FROM pg_roles WHERE oid = role_id) THEN
    RAISE invalid_authorization_specification USING
      MESSAGE = format('role "%s" can not log in', username),
      HINT = 'A job runs in a session of its owner.';
  ELSIF NOT has_database_privilege(role_id, database, 'CONNECT') THEN
    RAISE insufficient_privilege USING
      MESSAGE = format('role "%s" may not connect to database "%s"', username, database);
  END IF;
END $$;

CREATE FUNCTION cron.prepare_job() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  IF TG_RELID <> 'cron.job'::regclass THEN
    RAISE insufficient_privilege USING MESSAGE = 'this trigger function serves only cron.job';
  END IF;
  IF length(NEW.command) > 65536 OR length(NEW.jobname) > 255 THEN
    RAISE program_limit_exceeded USING
      MESSAGE = 'a job''s command is limited to 65536 characters, and its name to 255';
  END IF;
  IF TG_OP = 'UPDATE' THEN
    IF NEW.jobid <> OLD.jobid THEN
      RAISE feature_not_supported USING MESSAGE = 'the id of a job cannot be changed';
    ELSIF NEW.database = OLD.database
        AND EXISTS (SELECT FROM cron.job_binding WHERE jobid = OLD.jobid AND database_id = 0) THEN
      NEW.database := current_database();
    END IF;
  ELSIF NEW.jobid IS NULL THEN
    NEW.jobid := nextval('cron.jobid_seq');
  ELSIF NEW.active THEN
    NEW.active := false;
    RAISE WARNING 'job % is loaded inactive', NEW.jobid USING HINT = format(
      'Check that it should run in database "%s", then call cron.alter_job(%s, active := true).',
      NEW.database, NEW.jobid);
  END IF;
  RETURN NEW;
END $$;

-- With an argument it also binds the owner, and makes the job this database's own.
CREATE FUNCTION cron.bind_job() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  bound cron.job_binding;
BEGIN
  IF TG_RELID <> 'cron.job'::regclass THEN
    RAISE insufficient_privilege USING MESSAGE = 'this trigger function serves only cron.job';
  END IF;
  IF TG_OP = 'DELETE' THEN
    DELETE FROM cron.job_binding WHERE jobid = OLD.jobid;
    RETURN NULL;
  END IF;
  IF NEW.active AND TG_NARGS = 0 THEN
    PERFORM halcyon_cron_check(NEW.schedule);
  ELSIF NEW.active THEN
    PERFORM cron.check_job(NEW.schedule, NEW.database, NEW.username);
  END IF;
  IF NEW.active AND NEW.nodename !~ '^(|localhost|127\.0\.0\.1|::1|/.*)$' THEN
    RAISE feature_not_supported USING MESSAGE = 'a job on another server is not supported';
  END IF;
  IF TG_OP = 'INSERT' AND (SELECT count(*) FROM cron.job WHERE username = NEW.username) > 1000 THEN
    RAISE program_limit_exceeded USING
      MESSAGE = format('role "%s" cannot have more than 1000 jobs in one cron.job', NEW.username);
  END IF;
  SELECT * INTO bound FROM cron.job_binding WHERE jobid = NEW.jobid;
  IF TG_NARGS > 0 THEN
    bound.origin := halcyon_cron_origin('cron.origin_seq'::regclass);
    bound.role_id := coalesce(halcyon_cron_role(NEW.username)::bigint, 0);
  END IF;
  IF bound.jobid IS NULL OR TG_OP = 'INSERT' OR NEW.schedule <> OLD.schedule OR NOT OLD.active THEN
    bound.since_millis := extract(epoch FROM now()) * 1000;
  END IF;
  bound.database_id := CASE WHEN NEW.database = current_database() THEN 0
    ELSE coalesce((SELECT oid::bigint FROM pg_database WHERE datname = NEW.database), -1) END;
  INSERT INTO cron.job_binding
  VALUES (NEW.jobid, coalesce(bound.origin, ''), coalesce(bound.role_id, 0), bound.database_id,
    bound.since_millis)
  ON CONFLICT (jobid) DO UPDATE SET origin = excluded.origin, role_id = excluded.role_id,
    database_id = excluded.database_id, since_millis = excluded.since_millis;
  RETURN NULL;
END $$;

CREATE TRIGGER prepare_job BEFORE INSERT OR UPDATE ON cron.job
  FOR EACH ROW EXECUTE FUNCTION cron.prepare_job();
CREATE TRIGGER bind_job AFTER UPDATE OF schedule, database, nodename OR DELETE ON cron.job
  FOR EACH ROW EXECUTE FUNCTION cron.bind_job();
CREATE TRIGGER bind_job_owner AFTER INSERT OR UPDATE OF username, active ON cron.job
  FOR EACH ROW EXECUTE FUNCTION cron.bind_job('owner');

CREATE FUNCTION cron.is_superuser(username text) RETURNS boolean
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
  SELECT EXISTS (SELECT FROM pg_roles WHERE oid = halcyon_cron_role(username) AND rolsuper)
$$;

-- Has the privileges of the SECURITY DEFINER function that calls it.
CREATE FUNCTION cron.put_job(
  job_name text, schedule text, command text, database text, username text, active boolean)
RETURNS bigint LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
DECLARE
  caller text := halcyon_cron_caller();
  owner text := coalesce(put_job.username, caller);
  stored cron.job;
BEGIN
  IF put_job.schedule IS NULL OR put_job.command IS NULL OR put_job.database IS NULL THEN
    RAISE null_value_not_allowed USING MESSAGE = format('%s can not be NULL', CASE
      WHEN put_job.schedule IS NULL THEN 'schedule' WHEN put_job.command IS NULL THEN 'command'
      ELSE 'database' END);
  ELSIF owner <> caller AND NOT cron.is_superuser(caller) THEN
    RAISE insufficient_privilege USING MESSAGE = 'must be superuser to create a job for another role';
  END IF;
  PERFORM cron.check_job(put_job.schedule, put_job.database, owner);
  INSERT INTO cron.job AS old_job (schedule, command, database, username, active, jobname)
  VALUES (put_job.schedule, put_job.command, put_job.database, owner,
    coalesce(put_job.active, true), job_name)
  ON CONFLICT (jobname, username) DO UPDATE
  SET schedule = excluded.schedule, command = excluded.command, database = excluded.database,
    active = old_job.active AND EXISTS (SELECT FROM cron.job_binding b
      WHERE b.jobid = old_job.jobid AND b.origin = halcyon_cron_origin('cron.origin_seq'::regclass))
  RETURNING * INTO stored;
  IF NOT stored.active AND coalesce(put_job.active, true) THEN
    RAISE WARNING 'job % stays inactive', stored.jobid
      USING HINT = format('Call cron.alter_job(%s, active := true).', stored.jobid);
  END IF;
  RETURN stored.jobid;
END $$;

-- The functions from here on set the replication role, because they need the triggers.
CREATE FUNCTION cron.schedule(schedule text, command text) RETURNS bigint
LANGUAGE plpgsql STRICT SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET session_replication_role = origin AS $$
BEGIN
  RETURN cron.put_job(NULL, schedule, command, current_database(), NULL, true);
END $$;

CREATE FUNCTION cron.schedule(job_name text, schedule text, command text) RETURNS bigint
LANGUAGE plpgsql SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET session_replication_role = origin AS $$
BEGIN
  IF job_name IS NULL THEN
    RAISE null_value_not_allowed USING MESSAGE = 'job_name can not be NULL';
  END IF;
  RETURN cron.put_job(job_name, schedule, command, current_database(), NULL, true);
END $$;

CREATE FUNCTION cron.schedule_in_database(job_name text, schedule text, command text,
  database text, username text DEFAULT NULL, active boolean DEFAULT true) RETURNS bigint
LANGUAGE plpgsql SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET session_replication_role = origin AS $$
BEGIN
  IF job_name IS NULL THEN
    RAISE null_value_not_allowed USING MESSAGE = 'job_name can not be NULL';
  END IF;
  RETURN cron.put_job(job_name, schedule, command, database, username, active);
END $$;

CREATE FUNCTION cron.alter_job(job_id bigint, schedule text DEFAULT NULL, command text DEFAULT NULL,
  database text DEFAULT NULL, username text DEFAULT NULL, active boolean DEFAULT NULL) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET session_replication_role = origin AS $$
#variable_conflict use_column
DECLARE
  caller text := halcyon_cron_caller();
  stored cron.job;
BEGIN
  IF job_id IS NULL THEN
    RAISE null_value_not_allowed USING MESSAGE = 'job_id can not be NULL';
  ELSIF num_nonnulls(alter_job.schedule, alter_job.command, alter_job.database, alter_job.username,
      alter_job.active) = 0 THEN
    RAISE invalid_parameter_value USING MESSAGE = 'no updates specified';
  ELSIF alter_job.username <> caller AND NOT cron.is_superuser(caller) THEN
    RAISE insufficient_privilege USING MESSAGE = 'must be superuser to alter username';
  END IF;
  SELECT * INTO stored FROM cron.job
  WHERE jobid = job_id AND (username = caller OR cron.is_superuser(caller)) FOR UPDATE;
  IF NOT FOUND THEN
    RAISE undefined_object USING
      MESSAGE = format('Job %s does not exist or you don''t own it', job_id);
  END IF;
  PERFORM halcyon_cron_check(alter_job.schedule);
  IF alter_job.database IS NOT NULL OR alter_job.username IS NOT NULL THEN
    PERFORM cron.check_job(NULL, coalesce(alter_job.database, stored.database),
      coalesce(alter_job.username, stored.username));
  END IF;
  -- Each trigger binds the columns that a statement names, so name only those that were given.
  EXECUTE format('UPDATE cron.job SET %s WHERE jobid = $1', concat_ws(', ',
    CASE WHEN alter_job.schedule IS NOT NULL THEN 'schedule = $2' END,
    CASE WHEN alter_job.command IS NOT NULL THEN 'command = $3' END,
    CASE WHEN alter_job.database IS NOT NULL THEN 'database = $4' END,
    CASE WHEN alter_job.username IS NOT NULL THEN 'username = $5' END,
    CASE WHEN alter_job.active IS NOT NULL THEN 'active = $6' END))
  USING job_id, alter_job.schedule, alter_job.command, alter_job.database, alter_job.username,
    alter_job.active;
END $$;

CREATE FUNCTION cron.unschedule(job_id bigint) RETURNS boolean
LANGUAGE plpgsql STRICT SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET session_replication_role = origin AS $$
DECLARE
  caller text := halcyon_cron_caller();
BEGIN
  DELETE FROM cron.job WHERE jobid = job_id AND (username = caller OR cron.is_superuser(caller));
  IF NOT FOUND THEN
    RAISE undefined_object USING MESSAGE = format('could not find valid entry for job %s', job_id);
  END IF;
  RETURN true;
END $$;

CREATE FUNCTION cron.unschedule(job_name text) RETURNS boolean
LANGUAGE plpgsql STRICT SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET session_replication_role = origin AS $$
DECLARE
  caller text := halcyon_cron_caller();
BEGIN
  DELETE FROM cron.job WHERE jobname = job_name AND username = caller;
  IF NOT FOUND THEN
    RAISE undefined_object USING MESSAGE = format('could not find valid entry for job %L', job_name);
  END IF;
  RETURN true;
END $$;

REVOKE ALL ON FUNCTION cron.schedule_in_database, cron.alter_job FROM PUBLIC;
