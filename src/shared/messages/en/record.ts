import { messagesOf } from '../message.ts'

/** Messages about recordings of a site. */
export const record = {
  'record.noRequests': 'The recording contains no request that a load test can send.',
  'record.useSite': 'Open the site and use it while recording.',
  'record.noResponses': 'The recording contains no responses, so their values cannot be found.',
  'record.saveWithContent': 'Export the HAR file with the content of the responses.',
  'record.noBrowser': 'No Chromium, Chrome or Edge was found on this machine.',
  'record.nameBrowser': 'Install one, or give its path: --browser PATH.',
  'record.installBrowser': 'Install one, or save the visit as a HAR file in another browser.',
  'record.noDisplay': 'This process has no display on which it can open a browser.',
  'record.otherMachine': 'The browser would open on the machine that serves this console, not on yours.',
  'record.useOwnMachine': 'Run "stampede record" on your own machine, or save the visit as a HAR file.',
  'record.browserFailed': 'The browser {path} did not start.',
  'record.siteFailed': 'The browser cannot open {url} ({reason}).',
  'record.checkAddress': 'Check the address, and whether the site is running.',
  'record.anyCertificate': 'If you trust the site, accept any certificate (-k).',
  'record.noAnswer': 'There was no response when {request} was sent again.',
  'record.loginFailed': 'The login as {user} did not work a second time. Nothing else was sent.',
  'record.otherUser': 'Check the name and the password, or use another user with --user.',
  'record.another': 'Another recording is already open.',
  'record.closeFirst': 'Save it as a task or discard it first.',
  'record.none': 'There is no recording.',
  'record.startFirst': 'Start one first.',
  'record.notRecorded': 'The requests cannot be sent now.',
  'record.notReady': 'The task is not ready yet.',
  'record.waitForValues': 'Wait until the requests have been sent once more.',
  'record.valueUnknown': 'The recording has no value "{id}".',
  'record.choiceInvalid': 'The value of "{name}" cannot be written in this way.',
  'record.choicesOf': 'Use one of: {choices}.',
  'record.checkUnknown': 'The recording has no check "{id}".',
  'record.noLogin': 'The recording has no login, so it needs no accounts.',
  'record.accountInvalid': 'Line {line} does not consist of a name and a password.',
  'record.accountExample':
    'Write one account per line, such as ada,secret. Put a password with a comma in double quotes.',
  'record.notHar': 'The text is not a recording (HAR).',
} as const

export const msg = messagesOf(record)
