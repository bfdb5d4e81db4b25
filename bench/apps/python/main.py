"""python3 main.py SCENARIO PORT STOP_FILE. bench/Bench/Apps/ScenarioRun.cs describes the protocol."""
import os
import platform
import sys
from concurrent.futures import ThreadPoolExecutor
from importlib.metadata import version

import cachelib
import django
import limits
from django.conf import settings
from django_redis.pool import ConnectionFactory
from redis.cluster import RedisCluster
from redis.exceptions import MovedError

HOUR = 3600

# Each thread uses its own client: this redis-py does not guard a refresh of its slot map.
threads = ThreadPoolExecutor(8)


def expect(actual, expected):
    if actual != expected:
        raise AssertionError(f"expected {expected!r}, got {actual!r}")


def together(count, action):
    return list(threads.map(action, range(count)))


def rounds():
    n = 0
    while not os.path.exists(stop_file):
        n += 1
        yield n
        print("round", flush=True)


class ClusterFactory(ConnectionFactory):
    """django-redis reaches a cluster through a connection factory."""

    def connect(self, url):
        return RedisCluster.from_url(url)


def django_cache():
    backend = {"BACKEND": "django_redis.cache.RedisCache", "LOCATION": url, "TIMEOUT": HOUR}
    settings.configure(SECRET_KEY="bench", CACHES={"default": backend}, DJANGO_REDIS_CONNECTION_FACTORY="__main__.ClusterFactory")
    django.setup()
    from django.core.cache import cache
    return cache


def cachelib_values():
    cache = cachelib.RedisCache(RedisCluster.from_url(url), default_timeout=HOUR)
    for n in rounds():
        expect(cache.add("first", n), n == 1)
        cache.set("latest", {"n": n})
        expect((cache.get("first"), cache.get("latest"), cache.inc("hits")), (1, {"n": n}, n))
    return f"{n} writes were read back"


def django_sessions():
    cache = django_cache()
    from django.contrib.sessions.backends.cache import SessionStore
    key = None
    for n in rounds():
        session = SessionStore(key)
        expect(session.get("views", 0), n - 1)
        session["views"] = n
        session.save()
        key = session.session_key
        cache.set("page", {"n": n})
        expect(cache.get("page"), {"n": n})
    return f"a session counted {n} views"


def django_incr():
    cache = django_cache()
    cache.set("visits", 0)
    for n in rounds():
        expect(sorted(together(4, lambda _: cache.incr("visits"))), list(range(4 * n - 3, 4 * n + 1)))
    return f"{4 * n} concurrent increments, each counted once"


def django_set_many():
    cache = django_cache()
    cluster = cache.client.get_client()
    keys = [f"{tag}{i}" for i in range(4)]
    repeated = 0
    for n in rounds():
        # This redis-py has no transactions in its cluster client, so the batch goes to the slot's node, as MULTI and EXEC.
        for _ in range(5):
            try:
                cache.set_many(dict.fromkeys(keys, n), client=cluster.get_redis_connection(cluster.get_node_from_key(tag)))
                break
            except MovedError:
                expect([cache.get(key, 0) for key in keys], [n - 1] * 4)
                cluster.nodes_manager.initialize()
                repeated += 1
        expect([cache.get(key) for key in keys], [n] * 4)
    return f"{n} batches were atomic; {repeated} were repeated after MOVED"


def redis_py_lock():
    clients = [RedisCluster.from_url(url) for _ in range(3)]

    def update(i):
        with clients[i].lock(f"{tag}lock", timeout=60, sleep=0.005, blocking_timeout=30) as lock:
            before = int(clients[i].get(f"{tag}count") or 0)
            lock.extend(1)
            clients[i].set(f"{tag}count", before + 1)

    for n in rounds():
        together(3, update)
        expect(int(clients[0].get(f"{tag}count")), 3 * n)
    return f"{3 * n} updates under the lock, none lost"


def limits_moving_window():
    storages = [limits.storage.storage_from_string(url.replace("redis:", "redis+cluster:")) for _ in range(8)]
    limiters, limit = [limits.strategies.MovingWindowRateLimiter(storage) for storage in storages], limits.parse("5/hour")
    for n in rounds():
        expect(sum(together(8, lambda i: limiters[i].hit(limit, tag, str(n)))), 5)
        expect(limiters[0].hit(limit, tag, "1"), False)
        expect(limiters[0].get_window_stats(limit, tag, str(n))[1], 0)
    return f"exactly {5 * n} of {9 * n} requests admitted"


SCENARIOS = {
    "cachelib": cachelib_values,
    "django-sessions": django_sessions,
    "django-incr": django_incr,
    "django-set-many": django_set_many,
    "redis-py-lock": redis_py_lock,
    "limits": limits_moving_window,
}

if sys.argv[1] == "versions":
    libraries = [f"{name} {version(name)}" for name in ("cachelib", "Django", "django-redis", "limits", "redis")]
    print(f"Python {platform.python_version()}, {', '.join(libraries)}")
else:
    name, port, stop_file = sys.argv[1:]
    tag, url = f"{{{name}}}", f"redis://127.0.0.1:{port}"
    print("ok", SCENARIOS[name](), flush=True)
