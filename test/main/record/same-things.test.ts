import { expect, test } from 'vitest'
import { playAsBob } from '../../support/played-visit.ts'
import { startSite } from '../../support/site.ts'
import { Visitor } from '../../support/visitor.ts'

test.each([
  [undefined, ['3', '3', '8']],
  ['cy', ['3', '3']],
])('warns of ids that can belong to the recorded user (sent again as %s)', async (other, expected) => {
  const site = await startSite(({ asked, form, query, cookies }) => {
    const { user } = cookies
    const menu = `<title>Mail</title><script>const user = "${user}"</script><p>Hello ${user}!</p>`
    if (asked === 'GET /') return { html: '<form method="post">' }
    if (asked === 'POST /') return { to: '/home', headers: { 'set-cookie': `user=${form.get('user')}; Path=/` } }
    if (asked === 'GET /answer') return { to: `/form?to=${query.get('answer_id')}` }
    if (asked === 'GET /offer') return { html: `${menu}<p>Garden chairs` }
    // Only ada sees this mail: the mails of other users have other ids.
    return { html: `${menu}${user === 'ada' && asked !== 'GET /home' ? '<p>New gloves' : ''}` }
  })
  const visitor = new Visitor()
  await visitor.send('GET', site)
  const user = { user: visitor.type('user', 'ada'), pass: visitor.type('pass', 'ada-secret', 'password') }
  await visitor.send('POST', site, { form: user })
  await visitor.send('GET', `${site}/home`)
  await visitor.send('GET', `${site}/mail?mail_id=3`)
  const { location } = await visitor.send('GET', `${site}/answer?answer_id=3`)
  await visitor.send('GET', `${site}${location}`)
  await visitor.send('GET', `${site}/offer?offer_id=8`)

  const { review } = await playAsBob(visitor, other)
  expect(review.filter(({ canBelongToUser }) => canBelongToUser).map(({ value }) => value)).toEqual(expected)
})
