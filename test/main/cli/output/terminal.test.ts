import stringWidth from 'string-width'
import { expect, test } from 'vitest'
import { displayWidth, fit } from '../../../../src/main/cli/output/terminal.ts'

test.each([
  'p95 ≤ 300 ms ━━── ✓ ✗ ⚠ … → ▲ ● µs',
  '登录 ログイン 로그인 ＡＢ ｱ 𠮷',
  'Zoë Łódź'.normalize('NFD'),
  '로그인'.normalize('NFD'),
  'が'.normalize('NFD'),
  'เข้าสู่ระบบ',
  '🛒 ✅ ❤️ ❤ 👍🏽 1️⃣',
  '👨‍👩‍👧 🏳️‍🌈 👩🏽‍💻 🇵🇱🇨🇳',
  'a\u200bb',
])('%s is as wide as string-width says', (text) => expect(displayWidth(text)).toBe(stringWidth(text)))

test('a cut text keeps its accents and emoji whole', () => {
  expect([fit('e\u0301e\u0301e\u0301e\u0301', 3), fit('👩🏽‍💻👩🏽‍💻', 3)]).toEqual(['e\u0301e\u0301…', '👩🏽‍💻…'])
})
