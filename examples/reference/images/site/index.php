<?php
$db = require __DIR__ . '/../database.php';
$db->query('INSERT INTO visits VALUES (CURDATE(), 1) ON DUPLICATE KEY UPDATE total = total + 1');
$visits = (int) $db->query('SELECT total FROM visits WHERE day = CURDATE()')->fetch_column();
?>
<!doctype html>
<title>Weather</title>
<p><a href="/cgi-bin/forecasts.pl">Forecasts</a></p>
<p>Visits today: <?= $visits ?>. Your address is <?= htmlspecialchars($_SERVER['REMOTE_ADDR']) ?>.</p>
