// A k6 script with two scenarios, a login in setup(), a group and a metric of its own.
import { check, group, sleep } from 'k6'
import http from 'k6/http'
import { Counter } from 'k6/metrics'

export const options = {
  scenarios: {
    browse: { exec: 'browse', executor: 'constant-arrival-rate', rate: 50, duration: '20s', preAllocatedVUs: 50 },
    buy: { exec: 'buy', executor: 'constant-vus', vus: 10, duration: '20s' },
  },
  thresholds: { 'http_req_duration{scenario:buy}': ['p(95)<500'], checks: ['rate>0.99'], orders: ['count>0'] },
}

const base = __ENV.BASE_URL || 'http://127.0.0.1:7411'
const orders = new Counter('orders')

export function setup() {
  return { token: http.post(`${base}/shop/login`, { user: 'ada', password: 'ada-pass' }).json('token') }
}

export function browse() {
  check(http.get(`${base}/shop/products`), { 'has products': (response) => response.json('products').length > 0 })
}

export function buy({ token }) {
  group('order', () => {
    const checkout = http.post(`${base}/bottleneck/checkout`)
    if (check(checkout, { ordered: (response) => response.status === 200 })) orders.add(1)
    http.get(`${base}/shop/orders`, { headers: { Authorization: `Bearer ${token}` } })
  })
  sleep(1)
}
