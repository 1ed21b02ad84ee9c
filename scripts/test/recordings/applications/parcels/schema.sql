CREATE DATABASE parcels;
CREATE USER parcels@'127.0.0.1' IDENTIFIED BY 'parcels';
GRANT ALL ON parcels.* TO parcels@'127.0.0.1';
USE parcels;

CREATE TABLE shipments (
    id int AUTO_INCREMENT PRIMARY KEY,
    grams int NOT NULL,
    stops bigint NOT NULL DEFAULT 3,
    signature text,
    paid bool NOT NULL DEFAULT 0
);
CREATE TABLE zones (id int PRIMARY KEY, band text NOT NULL);

-- Every tenth shipment has no signature, which the API does not expect.
INSERT INTO shipments (grams, signature) SELECT 10 * seq, IF(seq % 10, 'signed', NULL) FROM seq_1_to_200;
INSERT INTO zones SELECT seq, '490-990' FROM seq_1_to_9;
