<?php

function progress_bar(int $stops): string
{
    return str_repeat('*', $stops);
}

$database = new PDO('mysql:host=127.0.0.1;dbname=parcels', 'parcels', 'parcels');
$statement = $database->prepare('SELECT stops FROM shipments WHERE id = ?');
$statement->execute([$_GET['id']]);
$shipment = $statement->fetch();
if (!$shipment) {
    http_response_code(404);
    exit;
}
echo progress_bar($shipment['stops']);
