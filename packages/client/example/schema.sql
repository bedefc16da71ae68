CREATE TABLE sign_in (token text PRIMARY KEY, customer text NOT NULL, ends timestamptz NOT NULL);
CREATE TABLE product (id int PRIMARY KEY, units int NOT NULL);
CREATE TABLE orders (id serial PRIMARY KEY, customer text NOT NULL, product int NOT NULL REFERENCES product);

-- The column order_id has no unique key, so that the shop's test shows that the lock alone stops a double click.
-- A real shop adds the key, because a process that freezes can lose its lock.
CREATE TABLE invoice (number text PRIMARY KEY, order_id int NOT NULL REFERENCES orders, product int NOT NULL);

-- An order's latest note counts. The earlier ones show who has changed it.
CREATE TABLE note (id serial PRIMARY KEY, order_id int NOT NULL REFERENCES orders, author text NOT NULL, text text NOT NULL);

INSERT INTO product SELECT id, 1000000 FROM generate_series(1, 20) AS id;
INSERT INTO product VALUES (21, 5);
