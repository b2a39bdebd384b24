<?php
// Runs one transaction with PDO for each id on the standard input. DriverClient describes the protocol.
$url = parse_url($argv[1]);
$driver = $url['scheme'] == 'mysql' ? 'mysql' : 'pgsql';
$database = basename($url['path']);
$pdo = new PDO("$driver:host=$url[host];port=$url[port];dbname=$database", $url['user'], $url['pass']);
while ($id = fgets(STDIN)) {
    try {
        $pdo->beginTransaction();
        $pdo->query('SELECT MAX(id) FROM visits')->fetchAll();
        $pdo->prepare('INSERT INTO visits VALUES (?)')->execute([(int) $id]);
        $pdo->commit();
        echo "ok\n";
    } catch (PDOException $error) {
        if ($pdo->inTransaction()) {
            $pdo->rollBack();
        }
        echo json_encode($error->getMessage()), "\n";
    }
}
