CREATE TABLE events (
    id serial PRIMARY KEY,
    title text NOT NULL,
    venue text,
    starts_at timestamp,
    price_cents integer NOT NULL,
    held integer NOT NULL DEFAULT 0
);
CREATE TABLE orders (id serial PRIMARY KEY, event_id integer, total_cents integer);
CREATE TABLE ratings (id serial PRIMARY KEY, event_id integer, stars integer);

-- Every tenth event has no date yet, which its calendar does not expect.
INSERT INTO events (title, venue, starts_at, price_cents)
SELECT 'Concert ' || n, 'Hall ' || n % 7, CASE WHEN n % 10 > 0 THEN now() END, 1500 + 25 * n
FROM generate_series(1, 200) AS n;
