/**
 * The manual's words for a thing, and what testers and other tools call it. Commas separate phrases, and any form of a
 * word fits. `a/b + c` fits a question that has a or b, and anywhere c. Neither side names a page, so the table holds
 * when the manual is rearranged.
 */
export const SYNONYMS: Readonly<Record<string, string>> = {
  // Load
  user: 'vu, vus, vuser, locusts',
  'virtual user': 'thread, concurrent user, simultaneous user, parallel user, concurrency',
  'users or a rate, load rate':
    'rps, qps, tps, throughput, per second, per minute, per sec, requests sec, req sec, unlimited rate, as fast as possible, no rate limit, constant rate, fixed rate, request rate, arrival rate, open workload, closed workload, injection, executor, rps/qps/tps/throughput/per second/request rate/rate + constant/fixed/steady/exact',
  'limit the rate':
    'throttle, throughput timer, shaping timer, constant throughput, limit rps, max rps, limit request, cap, limit throughput, rps/qps/tps/throughput/per second/request rate + limit/restrict/cap/control',
  'ramp up, stages':
    'ramp up period, rampup, ramp down, spawn rate, hatch rate, gradually, step load, stepping, ultimate thread group, load shape, phases, increase user, increase load, user/vu/vus/thread + creation/spawn/hatch/arrive',
  'change the load during a run':
    'dynamically change, change runtime, on the fly, while running, adjust, mid test, change/update/modify + user/vu/vus/thread/scenario/thread group/rate/load + during/runtime/running/dynamically',
  'think time': 'sleep, delay, wait time, pause, constant timer, random timer, wait request, wait seconds',
  pacing: 'pace, interval, every second, every minute, periodically',
  'number of iterations':
    'number of requests, n + request, total requests, loop count, request count, n times, num requests, fixed/exact/certain + number + request/time, stop/end/quit + after + request/iteration',
  'iterationsPerUser, number of iterations':
    'iterations per user, iterations per vu, per vu iterations, single iteration, one iteration, exactly once, run once, stop/quit/exit + user/vu/task + once/finish/complete/done/after one',
  'duration or number of iterations':
    'never/not + exit/end/finish/stop/quit + test/run, run time, how long, time limit, timelimit, run/test + specified time/specific time/fixed time/given time/certain time/amount of time, forever, indefinitely, infinite, hold for, run + minutes/hours/duration/period of time',
  'max duration, limits of each node': 'max/maximum + time limit/timelimit/run time/duration',
  'how many users do I need': 'calculate/estimate/determine/decide + user/vu/vus/thread/concurrency',
  'warmup, first seconds are slow': 'warmup, cold start, first request, initial request',
  'scenario, kinds of users': 'thread group, user class, taskset, workload, user type, multiple simulations',
  'weight, kinds of users':
    'percentage, probability, ratio, proportion, distribution, mix, throughput controller, random switch',
  'one after the other':
    'sequential, sequence, consecutive, in order, serially, one by one, chain, after another, next scenario',
  'requests in parallel': 'batch, concurrent request, parallel controller, async, asynchronous, simultaneous request',
  'at the same moment': 'rendezvous, synchronizing timer, barrier, simultaneously, concurrently, same time, burst',
  capacity:
    'breaking point, breakpoint, maximum load, maximum user, max user, maximum throughput, upper bound, upper limit, saturation, server handle',
  sweep: 'concurrency level, list of loads, step load, stepping, latency curve',
  'find the cause': 'bottleneck, response time/latency + increase/high/grow/spike/degrade',
  soak: 'endurance, long running',
  'rate is not reached':
    'rps/qps/tps/throughput/per second/request rate + low/lower/less/fewer/drop/increase/not achieve/unable/not able/not reach/stuck/expected, insufficient, dropped iterations, concurrent user/concurrency/vus + low/lower/fewer/not reach',

  // Steps
  extract:
    'reuse/part + of response/of the response, correlate, correlation, capture, extractor, post processor, save as, parse, next request, subsequent request, dynamic value, value response, previous response, previous request, pass/reuse/use/store/save/get/read/retrieve + from response/from the response/response header/response body/response value/json response/another request',
  'regular expression': 'regex, regexp',
  'once per user':
    'once only, only once, on start, login once, one time login, single login, user/vu/thread + init/initialize/lifecycle',
  'setup and teardown':
    'before test, after test, before all, after all, cleanup, clean up, test start, before hook, after hook, global setup',
  'values for all users, pass values between users':
    'global variable, inter thread, share/shared + user/vu/vus/thread/scenario/thread group/token/variable/data/value, data/variable/state + between + user/vu/vus/thread/locusts, pass + variable/value/data/token + thread group/between threads/between users/between scenarios',
  'setup and teardown, values of the setup': 'share/reuse/same/single + token/session + all/across/between',
  logout: 'on stop, sign out',
  login: 'sign in, signin, logon, authenticate, auth, credentials',
  'login again, refresh token': 'expire, expiry, expiration, renew, reauthenticate',
  'accounts from a csv file, a row for each user':
    'multiple login, multiple accounts, multiple credentials, different/unique/own/separate/distinct + credentials/login/account/username/password, different session, separate session, own session, different user, data + per user/each user/per vu/each vu/per thread/each thread/different user',
  'url lists, several requests': 'target list, targets file, multiple/several/many/list/file + url/endpoint, sitemap',
  'other values in each request':
    'modify/change/vary/different/dynamic + each iteration/every iteration/each request/every request/per request/input',
  'access logs': 'replay, production traffic',
  'several servers': 'multiple/different/several/two + host/domain/base url',
  'bearer token': 'jwt, access token, authorization header, auth token',
  oauth: 'oauth2, oidc, openid, keycloak, sso',
  authentication: 'auth, authorization, authorization manager',
  'csrf token': 'xsrf, viewstate, authenticity token, verification token, hidden field',
  'a token or an api key': 'bearer, api token, access key',
  cookies: 'cookie manager, cookie jar, cookiejar, jsessionid, session id',
  headers: 'header manager, user agent, custom header',
  'headers for all steps':
    'default header, global header, common header, header every request, header all requests, header + all/every/global/default',
  'if condition, flow':
    'if controller, else, conditional, branch, switch controller, only if, depending, if statement, skip + request/step',
  'loops with a condition': 'while controller, while loop, poll, wait/repeat/retry/loop + until',
  'loop, repeat': 'loop controller',
  'for each value': 'foreach, iterate, array',
  'transaction, time from start to end':
    'transaction controller, group request, total time, end to end, overall/combined/aggregate + requests/steps/interfaces/calls',
  'steps in order': 'execution order, order of execution, order of requests, task order',
  'failed steps, onFailure':
    'on error, exit here, skip remaining, continue error, stop iteration, abort iteration, only first, remaining/subsequent/following + not sent/not executed/skipped',
  'extract random, several matches': 'random + element/item/match/link/from response/json response',
  'cutOff, cancelled': 'graceful stop, in flight, unfinished, interrupted iteration',
  retry: 'try max, try again, resend, 429, too many requests, backoff',
  'files of a page':
    'embedded resources, static resources, assets, infer html, static content, browser cache, cache manager',
  code: 'jsr223, beanshell, groovy, preprocessor, pre processor, custom function, custom logic, hook',
  'signed requests': 'hmac, signature',

  // Requests and data
  'data file, csv file':
    'feeder, feed, data set config, dataset, parameterize, parameterization, parametrize, shared array, test data, payload file, excel',
  'a row for each':
    'line, same/reuse + twice/more than once, no data, csv/feeder + loop, csv/payload/feeder/data + pick/order/unique/same/next/once/sequence/sequential/row, feeder/csv/data + empty/run out/exhausted/end of file/recycle/split/circular',
  'random values':
    'faker, fake, randomize, dynamic data, random number, random string, random/unique + email/name/string/number/value/id/body/payload/data',
  uuid: 'guid, unique id',
  date: 'timestamp, current time, epoch',
  'seq, counter': 'increment, incremental, iteration number, counter',
  body: 'payload, post data',
  'json body': 'post/put + json/body/payload/request/method, graphql',
  'variables, url': 'query parameter, query string, query param, url parameter, path parameter',
  'size of the body, response bodies': 'download, large response',
  'upload a file': 'multipart, form data, attachment, send file, post file',
  'environment, switch between servers':
    'base url, staging, change/switch + host/server/target/environment, dev/qa/uat + prod/production',
  'environment variable, vars':
    'env var, property, user defined variable, command line argument, command line parameter, custom argument',
  'secret, masked': 'hide, redact, sensitive',
  'tls, certificate': 'ssl, cert, https',
  'self-signed certificate, insecure':
    'ssl verification, certificate verification, tls verify, verify false, x509, pkix, unknown authority, handshake exception, ignore ssl, ignore certificate, untrusted, certificate verify',
  'client certificate': 'mtls, mutual tls, mutual ssl, keystore, jks, p12, two way ssl',
  'keepAlive, reuse connections':
    'keepalive, connection reuse, new connection, persistent connection, connection pool, single/same/one/every request/each request/per request + tcp connection/tcp session/socket',
  'source addresses': 'ip spoofing, source ip, multiple ip, different ip, local address, local ip, network interface',
  'resolve, addresses': 'dns, host header, host request header, sni, hosts file, load balancer',
  'streamed responses': 'sse, server sent events, event source, chunked',
  'language model': 'llm, openai, chatgpt, gpt, ollama, guidellm, aiperf, inference server, chatbot',
  'prompts of a given length': 'prompt/input + length/size/long + token/word, isl, synthetic prompt',
  conversation: 'multi turn, chat history',
  mcp: 'model context protocol',
  'socket io': 'socketio',
  websocket: 'ws, wss, web socket',
  gzip: 'compress, compression',
  charset: 'encoding, utf, garbled, non ascii, question marks, unicode, special characters',
  'not supported':
    'selenium, playwright, real browser, jdbc, kafka, http3, quic, plugin, bandwidth, slow network, network speed, mqtt, ftp, database, pause + resume',

  // Results
  check: 'assert, assertion, validate, validation, verify, expect',
  'check status':
    'expected status, mark/treat/consider/count/accept/ignore/expect/catch + success/successful/failure/failed/pass/ok/404/400/401/500',
  status: 'status code, response code, http code',
  'threshold, fail a pipeline': 'sla, slo, pass fail, criteria, quality gate, fail build, fail test, global assertion',
  'abortOnFail, stop a test at too many errors':
    'abort, auto stop, autostop, stop error, stop fail, stop test error, stop/abort/exit/terminate + error/fail/threshold, exit/abort/terminate + test/script',
  'response time, what the figures mean': 'latency, elapsed, ttfb, first byte, http req duration, load time',
  'response time': 'request duration, request time',
  'what the figures mean':
    'connect time, connection time, response time + connect/dns/handshake, calculated, measured, interpret, understand, meaning, explain + report/result/output/summary/metric, mean/difference/include/definition + throughput/latency/response time/metric/duration',
  'percentiles, response times p95': 'percentile, median, average, 90th, 95th, 99th, p90, quantile',
  report:
    'export, save result, recorded data, save/store/write/download + result/statistics/stats/metric, aggregate report, summary report, dashboard, listener, jtl, statistics, stats',
  chart: 'over time, time series, graph, plot, visualize',
  'request log': 'raw result, raw data, individual request, log request, log all, jtl, simulation log',
  'try one iteration, sample response':
    'debug, results tree, log body, entire response, full response, print response, log response, dump, print request, dry run, verbose, inspect, log/print/see/view/show/display/output + response/request + body/content/full/entire',
  'requests fail, errors':
    'non 200, non 2xx, 4xx, 5xx, 400, 401, 403, 404, 500, 502, 503, 504, ko, failed request, error details, unauthorized, forbidden, bad gateway, socket error, connect error, connection error, network error, status 0, non http response',
  'compare runs, baseline': 'regression, two runs, previous run, diff',
  'results by step':
    'per/by/each/individual/separate + endpoint/url/request/api/transaction + metric/result/statistics/stats/report/response time',
  'custom metric': 'gauge, custom counter, custom trend',
  'names grouped': 'url grouping, group url, dynamic url, cardinality, same/one + api/endpoint/name + different url',
  monitor: 'perfmon, server cpu, server memory, cpu usage, resource usage, utilization',
  'grafana, outputs': 'influxdb, influx, datadog, statsd, graphite, backend listener, real time, realtime',

  // Errors
  ECONNRESET:
    'connection reset, reset peer, socket hang up, broken pipe, epipe, no http response, premature close, remote disconnected, socket exception, forcibly closed',
  ECONNREFUSED: 'connection refused, connect exception, actively refused',
  ENOTFOUND: 'unknown host, no such host, getaddrinfo, name resolution, eai again',
  timeout: 'etimedout, etimeout, esockettimedout, timed out, deadline exceeded',
  'ports exhausted':
    'address already, assign requested address, bind exception, eaddrinuse, eaddrnotavail, ephemeral, time wait',
  'too many open files': 'emfile, file descriptor, ulimit',
  memory: 'oom, heap, ram',
  'not trustworthy':
    'high cpu, 100 cpu, inaccurate, overloaded, incorrect/wrong/strange/inconsistent/mismatch + latency/response time/result/numbers',

  // Running
  'several machines, cluster':
    'distributed, remote testing, multiple machines, multiple servers, slave, scale out, load generators, injector, distribute/multiple/several + machine/node/computer/pc',
  'worker gets no load, connection problems':
    'worker/slave/agent + not connect/not connecting/missing/idle/disconnect, 0 users, no users, zero users',
  'when something fails, how a run is cut short':
    'heartbeat, failover, worker/slave/master/node/distributed + crash/die/lost/stopped/killed/go down',
  'divide the load': 'worker/slave/node/machine/distributed + equally/evenly/uneven/unbalanced/allocate/assign/divide',
  'roles, master': 'master/controller/coordinator + slave/worker/agent',
  worker: 'slave, agent, daemon',
  'test a url': 'non gui, headless, no web, without gui, without ui',
  'command line': 'cli, terminal',
  'app, console': 'gui, ui, web ui, webui, web interface',
  'console for a team': 'ui/gui/webui/console/web interface + read only/password/protect/remote/permission',
  'watch a run': 'watch/monitor/follow/view + live/progress/ui/gui/webui',
  'http api': 'rest api, remote control, stats api, access api, trigger + remotely/api',
  pipeline: 'ci, continuous integration, devops',
  kubernetes: 'k8s',
  threads: 'cores, cpus, multicore, multi core',
  library: 'programmatically',
  nightly: 'schedule, cron',
  record: 'recorder, capture traffic, har',
  openapi: 'swagger',
  import: 'convert, migrate',
  several: 'multiple',
  each: 'every, per',
  'remove, clear': 'delete, reset',
  'turn off, false': 'disable, prevent',
  keep: 'persist, maintain, preserve, retain',
  'leave out, exclude': 'exclude, ignore, silence, omit, skip, filter out',
}
