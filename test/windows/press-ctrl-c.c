// press-ctrl-c.exe "COMMAND LINE": starts the command in a console, as `COMMAND > out.txt` does. Presses Ctrl-C once the
// file press-now exists, and ends with the exit code of the command.
#include <windows.h>

static BOOL WINAPI ignore(DWORD event) { return TRUE; }

int main(int count, char **words) {
  FreeConsole();
  AllocConsole();
  SetConsoleCtrlHandler(NULL, FALSE);
  SetConsoleCtrlHandler(ignore, TRUE);
  SECURITY_ATTRIBUTES inherited = {sizeof inherited, NULL, TRUE};
  STARTUPINFOA startup = {.cb = sizeof startup, .dwFlags = STARTF_USESTDHANDLES};
  startup.hStdInput = CreateFileA("CONIN$", GENERIC_READ | GENERIC_WRITE, 3, &inherited, OPEN_EXISTING, 0, NULL);
  startup.hStdError = CreateFileA("CONOUT$", GENERIC_READ | GENERIC_WRITE, 3, &inherited, OPEN_EXISTING, 0, NULL);
  startup.hStdOutput = CreateFileA("out.txt", GENERIC_WRITE, 3, &inherited, CREATE_ALWAYS, 0, NULL);
  PROCESS_INFORMATION child;
  if (!CreateProcessA(NULL, words[1], NULL, NULL, TRUE, 0, NULL, NULL, &startup, &child)) return 2;
  while (WaitForSingleObject(child.hProcess, 100) == WAIT_TIMEOUT)
    if (DeleteFileA("press-now")) GenerateConsoleCtrlEvent(CTRL_C_EVENT, 0);
  DWORD code;
  GetExitCodeProcess(child.hProcess, &code);
  return (int)code;
}
