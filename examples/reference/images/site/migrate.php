<?php
$db = require __DIR__ . '/database.php';
$db->query('CREATE TABLE IF NOT EXISTS visits (day DATE PRIMARY KEY, total INT NOT NULL)');
