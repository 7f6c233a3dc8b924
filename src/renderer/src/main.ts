import './no-eval.ts'
import '../../shared/tokens.css'
import './base.css'
import './locales/load-screen-texts.ts'
import { createConsole } from './app.ts'
import { openBridge } from './stores/bridge.ts'

createConsole(openBridge()).app.mount('#app')
