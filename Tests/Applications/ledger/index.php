<?php
// Records each posted number in the volume and in MariaDB. Any other request gets the numbers that both have.
mysqli_report(MYSQLI_REPORT_ERROR | MYSQLI_REPORT_STRICT);
$database = new mysqli('10.77.255.1', 'ledger', getenv('PASSWORD'), 'ledger');
$site = $_SERVER['HTTP_HOST'];
if ($_SERVER['REQUEST_METHOD'] === 'POST') {
    $number = (int) $_GET['number'];
    $file = fopen('/data/numbers', 'a');
    if (!fwrite($file, "$number\n") || !fsync($file)) {
        throw new Exception('the volume has refused the number');
    }
    $database->execute_query('INSERT INTO numbers VALUES (?, ?)', [$site, $number]);
} elseif (isset($_GET['all'])) {
    $rows = $database->execute_query('SELECT number FROM numbers WHERE site = ?', [$site])->fetch_all();
    echo implode("\n", array_intersect(array_column($rows, 0), file('/data/numbers', FILE_IGNORE_NEW_LINES)));
}
