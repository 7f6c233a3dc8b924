import { expect, test } from 'vitest'
import { playAsBob } from '../../support/played-visit.ts'
import { startSite } from '../../support/site.ts'
import { Visitor } from '../../support/visitor.ts'

const friends: Record<string, string> = { ada: 'Mia', bob: 'Ines', cy: 'Tom' }

test.each([undefined, 'cy'])('sends the text that was prefilled for each user (correlated as %s)', async (other) => {
  const sent: Record<string, string | null>[] = []
  const site = await startSite(({ asked, form, cookies }) => {
    const friend = friends[cookies['user'] ?? '']
    if (asked === 'GET /') return { html: '<form method="post">' }
    if (asked === 'POST /') return { to: '/answer', headers: { 'set-cookie': `user=${form.get('user')}; Path=/` } }
    if (asked === 'GET /answer')
      return {
        html: `<input name="subject" value="Re: Trip with ${friend}"><textarea name="to">${friend} &lt;${friend}@friends.test&gt;</textarea>
          <textarea name="text">\n&gt; How are you?\n&gt; ${friend}\n</textarea>`,
      }
    sent.push({ subject: form.get('subject'), to: form.get('to'), text: form.get('text') })
    return { html: '<p>Sent' }
  })
  const visitor = new Visitor()
  await visitor.send('GET', site)
  const user = { user: visitor.type('user', 'ada'), pass: visitor.type('pass', 'ada-secret', 'password') }
  await visitor.send('POST', site, { form: user })
  await visitor.send('GET', `${site}/answer`)
  const text = visitor.type('text', 'Very well!\n> How are you?\n> Mia\n').replaceAll('\n', '\r\n')
  // The page adds a comma.
  await visitor.send('POST', `${site}/answer`, {
    form: { subject: 'Re: Trip with Mia', to: 'Mia <Mia@friends.test>,', text },
  })

  await playAsBob(visitor, other)
  const plain = sent.map((one) => ({ ...one, text: one['text']!.replaceAll('\r', '').replace(/ \d{10}/, '') }))
  expect(plain).toEqual(
    ['ada', other ?? 'ada', 'bob'].map((name) => ({
      subject: `Re: Trip with ${friends[name]}`,
      to: `${friends[name]} <${friends[name]}@friends.test>,`,
      text: `Very well!\n> How are you?\n> ${friends[name]}\n`,
    })),
  )
  expect(new Set(sent.map((one) => one['text'])).size).toBe(3)
})
