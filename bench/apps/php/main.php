<?php
// php main.php php-sessions PORT STOP_FILE. bench/Bench/Apps/ScenarioRun.cs describes the protocol.
set_error_handler(fn ($level, $message) => throw new ErrorException($message));

if ($argv[1] === 'versions') {
    echo 'PHP ', PHP_VERSION, ', phpredis ', (new ReflectionExtension('redis'))->getVersion(), "\n";
    exit;
}

[, , $port, $stopFile] = $argv;
ini_set('session.save_handler', 'rediscluster');
ini_set('session.save_path', "seed[]=127.0.0.1:$port&timeout=10&read_timeout=10");
for ($views = 0; !file_exists($stopFile); $views++) {
    session_id('visitor');
    session_start(['use_cookies' => 0, 'cache_limiter' => '']);
    $stored = $_SESSION['views'] ?? 0;
    if ($stored !== $views) {
        throw new RuntimeException("expected $views views, got $stored");
    }
    $_SESSION['views'] = $views + 1;
    session_write_close();
    $_SESSION = [];

    // After an echo, PHP starts no session.
    fwrite(STDOUT, "round\n");
}
echo "ok a session counted $views views\n";
