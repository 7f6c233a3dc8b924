// Lets the real JMeter run the plans that the tests of the import write.
import { join } from 'node:path'
import { element, group, http, plan } from '../../main/imports/jmeter/plan-text.ts'
import { writeFiles } from '../programs.ts'
import { record } from '../recording-server.ts'
import { JMeter } from './jmeter.ts'

/** Adds the classes, which JMeter needs and the import does not. */
export function planFor(base: string, groups: string): string {
  return plan({}, groups)
    .replace('shop.test', '127.0.0.1')
    .replace('>8080<', `>${new URL(base).port}<`)
    .replaceAll('HeaderManagerGui', 'HeaderPanel')
    .replace('ConfigTestElementGui', 'HttpDefaultsGui')
    .replace(/(Cookie|Auth)ManagerGui/g, '$1Panel')
    .replaceAll(
      'main_controller" elementType="X">',
      'main_controller" elementType="LoopController"><boolProp name="LoopController.continue_forever">false</boolProp>',
    )
    .replace(/"X"(?=><stringProp name="(Header|Authorization)\.)/g, '"$1"')
    .replaceAll('name="" elementType="X"', 'name="" elementType="HTTPArgument"')
    .replaceAll('elementType="X"', 'elementType="Arguments"')
}

/** The first request of a JVM is slow, which would shift the course of the load. The JVM ends with this process. */
async function startWarm(folder: string): Promise<JMeter> {
  const jmeter = new JMeter()
  await record((base) => {
    writeFiles(folder, {
      'warm.jmx': planFor(
        base,
        group({}, element('CookieManager', 'Cookies', { 'CookieManager.cookies': [] }), http('login', 'GET /login')),
      ),
    })
    return jmeter.run(join(folder, 'warm.jmx'))
  })
  return jmeter
}

let started: Promise<JMeter> | undefined

export function warmJMeter(folder: string): Promise<JMeter> {
  return (started ??= startWarm(folder))
}
