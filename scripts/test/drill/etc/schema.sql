-- Django connects for each request, and SCRAM would be most of the shop's CPU time.
SET password_encryption = 'md5';
CREATE ROLE shop LOGIN PASSWORD 'shop';
CREATE DATABASE shop OWNER shop;
\connect shop shop
CREATE TABLE catalog_product (id serial PRIMARY KEY, name text, cents integer);
CREATE TABLE orders_order (
    id serial PRIMARY KEY, reference text UNIQUE, postcode text, quantity integer, cents integer
);
INSERT INTO catalog_product (name, cents) SELECT 'article ' || n, 99 * n FROM generate_series(1, 150) n;
INSERT INTO orders_order (reference, postcode, quantity, cents) VALUES ('first', '10115', 1, 99);
