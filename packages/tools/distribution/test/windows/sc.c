/* A stand-in for sc.exe that adds the two commands that Wine's lacks, `qc` and `config`. Wine's own gets all others. */
#include <windows.h>
#include <stdio.h>
#include <string.h>

#define WINE_SC "Z:\\usr\\lib\\x86_64-linux-gnu\\wine\\x86_64-windows\\sc.exe"

static int pass_on(void) {
  STARTUPINFOA start = {.cb = sizeof start};
  GetStartupInfoA(&start);
  PROCESS_INFORMATION made;
  if (!CreateProcessA(WINE_SC, GetCommandLineA(), NULL, NULL, TRUE, 0, NULL, NULL, &start, &made)) return GetLastError();
  WaitForSingleObject(made.hProcess, INFINITE);
  DWORD code = 1;
  GetExitCodeProcess(made.hProcess, &code);
  return code;
}

int main(int count, char **arguments) {
  BOOL is_query = count > 2 && strcmp(arguments[1], "qc") == 0;
  BOOL is_change = count > 4 && strcmp(arguments[1], "config") == 0 && strcmp(arguments[3], "binPath=") == 0;
  if (!is_query && !is_change) return pass_on();
  SC_HANDLE service = OpenServiceA(OpenSCManagerA(NULL, NULL, SC_MANAGER_CONNECT), arguments[2], SERVICE_ALL_ACCESS);
  if (service == NULL) return GetLastError();
  if (is_change) {
    DWORD same = SERVICE_NO_CHANGE;
    if (!ChangeServiceConfigA(service, same, same, same, arguments[4], NULL, NULL, NULL, NULL, NULL, NULL)) return GetLastError();
    return 0;
  }
  static QUERY_SERVICE_CONFIGA config[128];
  DWORD needed;
  if (!QueryServiceConfigA(service, config, sizeof config, &needed)) return GetLastError();
  printf("        BINARY_PATH_NAME   : %s\n", config->lpBinaryPathName);
  return 0;
}
