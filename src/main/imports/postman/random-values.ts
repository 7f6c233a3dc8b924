import { literally } from '../common/foreign.ts'

/**
 * Translates Postman's random variables, such as `{{$randomInt}}`, to task variables. Names and places are chosen from
 * a short list.
 */
const DATE = `EEE MMM dd yyyy HH:mm:ss 'GMT+0000'`
const FIRST = 'pick Ada Ben Carla David Emma Felix Grace Hugo Ines Jonas'
const LAST = 'pick Smith Jones Miller Garcia Novak Rossi Silva Schmidt Martin Chen'

export const DYNAMIC: Readonly<Record<string, string>> = {
  // Not a real Postman variable. Insomnia imports use it for a literal `{{`, which Postman cannot escape.
  $openingBraces: literally('{{'),
  $guid: '{{uuid}}',
  $randomUUID: '{{uuid}}',
  $timestamp: '{{now s}}',
  $isoTimestamp: '{{now iso}}',
  $randomInt: '{{int 0 1000}}',
  $randomBoolean: '{{pick true false}}',
  $randomAlphaNumeric: '{{string 1}}',
  $randomPassword: '{{string 15}}',
  $randomColor: '{{pick red green blue yellow orange purple black white}}',
  $randomHexColor: '#{{digits 6}}',
  $randomIP: '{{int 1 223}}.{{int 0 255}}.{{int 0 255}}.{{int 1 254}}',
  $randomDateFuture: `{{date +1d +365d "${DATE}"}}`,
  $randomDatePast: `{{date -365d -1d "${DATE}"}}`,
  $randomDateRecent: `{{date -24h +0s "${DATE}"}}`,
  $randomWeekday: '{{pick Monday Tuesday Wednesday Thursday Friday Saturday Sunday}}',
  $randomMonth: '{{pick January February March April May June July August September October November December}}',
  $randomFirstName: `{{${FIRST}}}`,
  $randomLastName: `{{${LAST}}}`,
  $randomFullName: `{{${FIRST}}} {{${LAST}}}`,
  $randomUserName: '{{string 10}}',
  $randomEmail: '{{string 10}}@example.com',
  $randomExampleEmail: '{{string 10}}@example.com',
  $randomPhoneNumber: '{{digits 3}}-{{digits 3}}-{{digits 4}}',
  $randomCity: '{{pick Berlin Lagos Lima Madrid "New York" Osaka Paris Rome Sydney Toronto}}',
  $randomCountry: '{{pick Australia Brazil Canada France Germany India Italy Japan Nigeria Spain}}',
  $randomCountryCode: '{{pick AU BR CA DE ES FR IN IT JP NG}}',
  $randomCurrencyCode: '{{pick AUD BRL CAD CHF EUR GBP INR JPY NGN USD}}',
  $randomBankAccount: '{{digits 8}}',
  $randomCreditCardMask: '{{digits 4}}',
  $randomPrice: '{{int 0 999}}.{{digits 2}}',
}
