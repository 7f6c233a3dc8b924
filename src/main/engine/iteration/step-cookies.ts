import { headerValues } from '../transport/common/response-head.ts'
import type { CompiledStep } from './compile-steps.ts'
import type { Flight } from './state/flight.ts'

const SETS_COOKIES = /\nset-cookie:/i

/** Stores the cookies of a response in the jar of its user. Returns false if there are none, or the user keeps none. */
export function storeStepCookies(flight: Flight, { request, hostHeader, server }: CompiledStep, head: string): boolean {
  // Most responses set no cookies, and this test costs less than parsing the head.
  if (flight.jar === null || !SETS_COOKIES.test(head)) return false
  const { secure, host } = flight.request ?? request
  const alias = host === ((server && flight.own) ?? request).host ? hostHeader : undefined
  const site = { secure, host, path: flight.path }
  for (const field of headerValues(head, 'set-cookie'))
    flight.jar.set(alias === undefined ? field : withoutDomainOf(alias, host, field), site)
  return true
}

/**
 * A server sets cookies for the name in the Host header, which can differ from the host of the URL. Without their
 * `Domain`, such cookies are stored for the host of the URL.
 */
function withoutDomainOf(alias: string, host: string, field: string): string {
  return field.replace(/;\s*domain\s*=\s*\.?([^;\s]*)/gi, (attribute, domain: string) => {
    const covers = (name: string): boolean => `.${name}`.endsWith(`.${domain.toLowerCase()}`)
    return covers(alias) && !covers(host) ? '' : attribute
  })
}
