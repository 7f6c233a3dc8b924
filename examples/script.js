// A k6 script: ten virtual users log in and read their orders.
import { check, sleep } from 'k6'
import http from 'k6/http'

export const options = {
  vus: 10,
  duration: '30s',
  thresholds: { http_req_duration: ['p(95)<500'], checks: ['rate>0.99'] },
}

const base = __ENV.BASE_URL || 'http://127.0.0.1:7411'

export default function () {
  const login = http.post(`${base}/shop/login`, { user: 'ada', password: 'ada-pass' })
  const orders = http.get(`${base}/shop/orders`, { headers: { Authorization: `Bearer ${login.json('token')}` } })
  check(orders, { 'has orders': (response) => response.json('orders').length > 0 })
  sleep(1)
}
