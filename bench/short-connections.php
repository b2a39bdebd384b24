<?php
// Opens connections as a PHP page does: it logs in, sets the character set, reads one row and disconnects.
// Prints the connections per second. The arguments are HOST PORT USER PASSWORD DATABASE SECONDS [tls].
[, $host, $port, $user, $password, $database, $seconds] = $argv;
$flags = ($argv[7] ?? '') === 'tls' ? MYSQLI_CLIENT_SSL | MYSQLI_CLIENT_SSL_DONT_VERIFY_SERVER_CERT : 0;
$start = microtime(true);
for ($count = 0; ($elapsed = microtime(true) - $start) < $seconds; $count++) {
    $connection = mysqli_init();
    $connection->real_connect($host, $user, $password, $database, (int) $port, null, $flags);
    $connection->set_charset('utf8mb4');
    $connection->query('SELECT amount FROM items WHERE id = 1')->fetch_row();
    $connection->close();
}
echo $count / $elapsed, "\n";
