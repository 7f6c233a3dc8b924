// The `stampede` command on Windows: without arguments the window, otherwise the command line on the app's own Node.
// A batch file would pass its arguments through cmd, which reads < and % in them. A PowerShell script is blocked by the
// default execution policy. scripts/after-pack.mjs compiles this file.
#include <stdio.h>
#include <wchar.h>
#include <windows.h>

// The longest path and the longest command line of Windows.
#define LONGEST 32768
#define COULD_NOT_START 3
#define INTERRUPTED 130

static wchar_t folder[LONGEST], command[4 * LONGEST];
static PROCESS_INFORMATION child;
static HANDLE signals;

// The arguments as they were written, without the name of this program.
static const wchar_t *ownArguments(void) {
  const wchar_t *at = GetCommandLineW();
  for (BOOL quoted = FALSE; *at != 0 && (quoted || (*at != L' ' && *at != L'\t')); at++)
    if (*at == L'"') quoted = !quoted;
  return at + wcsspn(at, L" \t");
}

// Rewrites "" within quotes as \". Node reads both as a quote, but for CommandLineToArgvW "" also ends the quoted text.
static void appendArguments(const wchar_t *from) {
  wchar_t *to = command + wcslen(command);
  for (BOOL quoted = FALSE; *from != 0; *to++ = *from++) {
    BOOL isEscape = from[0] == L'\\' && (from[1] == L'\\' || from[1] == L'"');
    if (isEscape || (quoted && from[0] == L'"' && from[1] == L'"')) {
      *to++ = L'\\';
      from++;
    } else if (*from == L'"') quoted = !quoted;
  }
}

// Electron gets no events of the console while its output is redirected. So the command reads them from this pipe, in
// src/main/cli/launcher-signals.ts.
static void openSignals(void) {
  wchar_t name[64];
  _snwprintf(name, ARRAYSIZE(name), L"\\\\.\\pipe\\stampede-%lu-%lu", GetCurrentProcessId(), GetTickCount());
  DWORD access = PIPE_ACCESS_DUPLEX | FILE_FLAG_FIRST_PIPE_INSTANCE;
  signals = CreateNamedPipeW(name, access, PIPE_REJECT_REMOTE_CLIENTS, 1, 256, 256, 0, NULL);
  SetEnvironmentVariableW(L"STAMPEDE_LAUNCHER_PIPE", signals == INVALID_HANDLE_VALUE ? NULL : name);
}

// The command finishes its run. It is ended at once by Ctrl+Break, and while it does not listen yet.
static BOOL WINAPI passOn(DWORD event) {
  DWORD written;
  if (event == CTRL_BREAK_EVENT || !WriteFile(signals, event == CTRL_C_EVENT ? "I" : "H", 1, &written, NULL))
    TerminateProcess(child.hProcess, INTERRUPTED);
  // When the console closes, Windows ends this program as soon as the handler returns.
  if (event == CTRL_CLOSE_EVENT) Sleep(INFINITE);
  return TRUE;
}

// If this program is killed, the load must stop. Programs that the command has started, such as a browser, may stay.
static void endWithThisProgram(HANDLE process) {
  JOBOBJECT_EXTENDED_LIMIT_INFORMATION limits = {0};
  limits.BasicLimitInformation.LimitFlags = JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE | JOB_OBJECT_LIMIT_SILENT_BREAKAWAY_OK;
  HANDLE job = CreateJobObjectW(NULL, NULL);
  SetInformationJobObject(job, JobObjectExtendedLimitInformation, &limits, sizeof limits);
  AssignProcessToJobObject(job, process);
}

int main(void) {
  const wchar_t *arguments = ownArguments();
  BOOL isCommand = *arguments != 0;
  STARTUPINFOW startup = {.cb = sizeof startup};

  // This program is in resources\bin of the app's folder.
  GetModuleFileNameW(NULL, folder, LONGEST);
  for (int level = 0; level < 3 && wcsrchr(folder, L'\\') != NULL; level++) *wcsrchr(folder, L'\\') = 0;
  const wchar_t *format =
      isCommand ? L"\"%ls\\Stampede.exe\" \"%ls\\resources\\app.asar\\out\\main\\cli.js\" " : L"\"%ls\\Stampede.exe\"";
  _snwprintf(command, ARRAYSIZE(command), format, folder, folder);
  appendArguments(arguments);

  SetEnvironmentVariableW(L"ELECTRON_RUN_AS_NODE", isCommand ? L"1" : NULL);
  if (isCommand) {
    openSignals();
    startup.dwFlags = STARTF_USESTDHANDLES;
    startup.hStdInput = GetStdHandle(STD_INPUT_HANDLE);
    startup.hStdOutput = GetStdHandle(STD_OUTPUT_HANDLE);
    startup.hStdError = GetStdHandle(STD_ERROR_HANDLE);
  }
  if (!CreateProcessW(NULL, command, NULL, NULL, isCommand, 0, NULL, NULL, &startup, &child)) {
    fprintf(stderr, "Stampede.exe could not be started (Windows error %lu). Install the app again.\n", GetLastError());
    return COULD_NOT_START;
  }
  if (!isCommand) return 0;

  DWORD code = COULD_NOT_START;
  endWithThisProgram(child.hProcess);
  SetConsoleCtrlHandler(passOn, TRUE);
  WaitForSingleObject(child.hProcess, INFINITE);
  GetExitCodeProcess(child.hProcess, &code);
  return (int)code;
}
