import { element, group, http } from './plan-text.ts'
import { stage } from './code-plans.ts'
import { csv, get } from './thread-elements.ts'

/** Plans whose order, server or load is only decided during the run. `test/peers` runs them with JMeter too. */

const groovy = (script: string): string =>
  element('JSR223Sampler', 'Script', { scriptLanguage: 'groovy', cacheKey: 'true', script }).replace(
    'JSR223SamplerGui',
    'TestBeanGUI',
  )

/** Ticks *Run Thread Groups consecutively*. */
export const consecutive = (plan: string): string =>
  plan.replace(/<TestPlan [^>]*>/, '$&<boolProp name="TestPlan.serialize_threadgroups">true</boolProp>')

export const createThenRead = (createPath: string): string =>
  group({ name: 'Create', users: 2, loops: 4 }, get(createPath)) +
  group({ name: 'Read', users: 2, loops: 4 }, get('/read'))

export const largerStages = (slowPath: string): string =>
  stage('Post', 2, get('/after')) + group({ users: 3 }, get(`${slowPath}?users`)) + stage('Setup', 2, get(slowPath))

export const portFromScript = (port: string): string =>
  group(
    {},
    groovy(`vars.put('port', props.get('tls') == 'yes' ? '8443' : '${port}')`),
    http('/a', 'GET /a', { 'HTTPSampler.domain': '127.0.0.1', 'HTTPSampler.port': '${port}' }),
  )

export const SERVERS_FROM_FILE: string = group(
  { loops: 4 },
  csv('servers.csv', 'host,port').replace('CSVDataSetGui', 'TestBeanGUI'),
  http('/a', 'GET /a', { 'HTTPSampler.domain': '${host}', 'HTTPSampler.port': '${port}' }),
)

/** Sets the property `shoppers` to 6. */
export const usersFromSetup = (first = 'if (props.get("total") == "0") ctx.getEngine().stopTest()'): string =>
  stage('Setup', 1, groovy(`${first}\nprops.put("shoppers", "6")`)) + group({ users: '${__P(shoppers,1)}' }, get('/a'))
