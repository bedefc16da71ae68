/*
 * Runs a program as a service of Windows. Node.js cannot speak with the service manager, so this does.
 *
 *   tranca-service.exe LOGFILE PROGRAM ARGUMENTS...
 *
 * The program is asked to stop by the end of its standard input: a leader hands leadership over then. A request to reload
 * is a line on it. What it writes goes into the log file, which is renamed to LOGFILE.1 ... LOGFILE.9 when it is full.
 * All processes that the program starts end with this one.
 */
#define _WIN32_WINNT 0x0601
#include <windows.h>
#include <stdio.h>
#include <wchar.h>

#define LOG_SIZE_MAX (20 * 1024 * 1024)
#define LOGS_KEPT 9
/* A member hands leadership over and closes its files in a second or two. */
#define STOP_WAIT_MS 30000
#define STEP_MS 1000

static wchar_t *log_file;
/* The program and its arguments, as they were written. */
static wchar_t *command;

static SERVICE_STATUS_HANDLE service;
static SERVICE_STATUS status = {.dwServiceType = SERVICE_WIN32_OWN_PROCESS};
static HANDLE stop_asked;
static HANDLE reload_asked;

static void report(DWORD state) {
  status.dwCurrentState = state;
  status.dwControlsAccepted =
      state == SERVICE_RUNNING
          ? SERVICE_ACCEPT_STOP | SERVICE_ACCEPT_PRESHUTDOWN | SERVICE_ACCEPT_SHUTDOWN | SERVICE_ACCEPT_PARAMCHANGE
          : 0;
  BOOL is_pending = state == SERVICE_START_PENDING || state == SERVICE_STOP_PENDING;
  status.dwCheckPoint = is_pending ? status.dwCheckPoint + 1 : 0;
  status.dwWaitHint = is_pending ? 5 * STEP_MS : 0;
  SetServiceStatus(service, &status);
}

static DWORD WINAPI on_control(DWORD control, DWORD type, void *data, void *context) {
  (void)type, (void)data, (void)context;
  switch (control) {
  case SERVICE_CONTROL_STOP:
  case SERVICE_CONTROL_PRESHUTDOWN:
  case SERVICE_CONTROL_SHUTDOWN:
    SetEvent(stop_asked);
    return NO_ERROR;
  case SERVICE_CONTROL_PARAMCHANGE:
    SetEvent(reload_asked);
    return NO_ERROR;
  case SERVICE_CONTROL_INTERROGATE:
    return NO_ERROR;
  default:
    return ERROR_CALL_NOT_IMPLEMENTED;
  }
}

/* ---- the log ---- */

static HANDLE open_log(void) {
  return CreateFileW(log_file, FILE_APPEND_DATA, FILE_SHARE_READ | FILE_SHARE_DELETE, NULL, OPEN_ALWAYS,
                     FILE_ATTRIBUTE_NORMAL, NULL);
}

static void rename_logs(void) {
  wchar_t from[MAX_PATH + 8], to[MAX_PATH + 8];
  for (int number = LOGS_KEPT; number > 0; number--) {
    if (number == 1) swprintf(from, MAX_PATH + 8, L"%ls", log_file);
    else swprintf(from, MAX_PATH + 8, L"%ls.%d", log_file, number - 1);
    swprintf(to, MAX_PATH + 8, L"%ls.%d", log_file, number);
    MoveFileExW(from, to, MOVEFILE_REPLACE_EXISTING);
  }
}

/* Copies what the program writes, until all who could write have ended. A log that cannot be written loses lines, and
 * never holds the program up. */
static DWORD WINAPI copy_output(void *pipe) {
  static char bytes[64 * 1024];
  HANDLE log = open_log();
  DWORD count, written;
  while (ReadFile(pipe, bytes, sizeof bytes, &count, NULL)) {
    LARGE_INTEGER size;
    /* Only between lines. */
    BOOL is_full = log != INVALID_HANDLE_VALUE && GetFileSizeEx(log, &size) && size.QuadPart > LOG_SIZE_MAX;
    DWORD first = 0;
    if (is_full) {
      while (first < count && bytes[first] != '\n') first++;
      if (first < count) {
        first++;
        WriteFile(log, bytes, first, &written, NULL);
        CloseHandle(log);
        rename_logs();
        log = open_log();
      } else {
        first = 0;
      }
    }
    if (log == INVALID_HANDLE_VALUE) log = open_log();
    if (log != INVALID_HANDLE_VALUE) WriteFile(log, bytes + first, count - first, &written, NULL);
  }
  if (log != INVALID_HANDLE_VALUE) CloseHandle(log);
  return 0;
}

/* ---- the program ---- */

struct program {
  HANDLE process;
  /* Its standard input: closed to stop it. */
  HANDLE input;
  HANDLE copier;
  /* With all that it starts. Windows ends them when this handle is closed, also by the end of this process. */
  HANDLE job;
};

static BOOL start_program(struct program *program) {
  SECURITY_ATTRIBUTES inherited = {sizeof inherited, NULL, TRUE};
  HANDLE its_input, its_output, output;
  if (!CreatePipe(&its_input, &program->input, &inherited, 0)) return FALSE;
  if (!CreatePipe(&output, &its_output, &inherited, 0)) return FALSE;
  SetHandleInformation(program->input, HANDLE_FLAG_INHERIT, 0);
  SetHandleInformation(output, HANDLE_FLAG_INHERIT, 0);

  JOBOBJECT_EXTENDED_LIMIT_INFORMATION limits = {0};
  limits.BasicLimitInformation.LimitFlags = JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE;
  program->job = CreateJobObjectW(NULL, NULL);
  SetInformationJobObject(program->job, JobObjectExtendedLimitInformation, &limits, sizeof limits);

  STARTUPINFOW start = {.cb = sizeof start, .dwFlags = STARTF_USESTDHANDLES};
  start.hStdInput = its_input;
  start.hStdOutput = start.hStdError = its_output;
  PROCESS_INFORMATION made;
  BOOL is_made = CreateProcessW(NULL, command, NULL, NULL, TRUE, CREATE_SUSPENDED | CREATE_NO_WINDOW, NULL, NULL,
                                &start, &made);
  DWORD error = GetLastError();
  CloseHandle(its_input);
  CloseHandle(its_output);
  if (!is_made) {
    SetLastError(error);
    return FALSE;
  }
  AssignProcessToJobObject(program->job, made.hProcess);
  ResumeThread(made.hThread);
  CloseHandle(made.hThread);
  program->process = made.hProcess;
  program->copier = CreateThread(NULL, 0, copy_output, output, 0, NULL);
  return TRUE;
}

/* Until it ends by itself or is asked to stop; returns whether it was asked. */
static BOOL wait_for(struct program *program) {
  HANDLE events[] = {program->process, stop_asked, reload_asked};
  for (;;) {
    DWORD event = WaitForMultipleObjects(3, events, FALSE, INFINITE);
    if (event != WAIT_OBJECT_0 + 2) return event == WAIT_OBJECT_0 + 1;
    DWORD written;
    WriteFile(program->input, "reload\n", 7, &written, NULL);
  }
}

static void WINAPI serve(DWORD count, wchar_t **arguments) {
  (void)count;
  service = RegisterServiceCtrlHandlerExW(arguments[0], on_control, NULL);
  if (service == NULL) return;
  report(SERVICE_START_PENDING);
  stop_asked = CreateEventW(NULL, TRUE, FALSE, NULL);
  reload_asked = CreateEventW(NULL, FALSE, FALSE, NULL);
  struct program program = {0};
  if (!start_program(&program)) {
    status.dwWin32ExitCode = GetLastError();
    report(SERVICE_STOPPED);
    return;
  }
  report(SERVICE_RUNNING);
  BOOL is_asked = wait_for(&program);
  report(SERVICE_STOP_PENDING);
  CloseHandle(program.input);
  for (int waited = 0; waited < STOP_WAIT_MS; waited += STEP_MS) {
    if (WaitForSingleObject(program.process, STEP_MS) == WAIT_OBJECT_0) break;
    report(SERVICE_STOP_PENDING);
  }
  TerminateJobObject(program.job, 1);
  WaitForSingleObject(program.process, STEP_MS);
  DWORD code = 1;
  GetExitCodeProcess(program.process, &code);
  WaitForSingleObject(program.copier, 5 * STEP_MS);
  /* A program that ended by itself has failed, whatever it says. To end without a word is what the service manager calls a
   * failure: it starts the service again. */
  if (!is_asked) ExitProcess(code == 0 ? 1 : code);
  report(SERVICE_STOPPED);
}

/* The rest of a command line after one argument, which may be in quotes. */
static wchar_t *after_argument(wchar_t *text) {
  BOOL is_quoted = FALSE;
  for (; *text != 0 && (is_quoted || *text != L' '); text++) {
    if (*text == L'"') is_quoted = !is_quoted;
  }
  while (*text == L' ') text++;
  return text;
}

int wmain(int count, wchar_t **arguments) {
  if (count < 3 || wcslen(arguments[1]) >= MAX_PATH) {
    fputs("usage: tranca-service.exe LOGFILE PROGRAM ARGUMENTS...\n", stderr);
    return 2;
  }
  log_file = arguments[1];
  command = after_argument(after_argument(GetCommandLineW()));
  SERVICE_TABLE_ENTRYW table[] = {{L"", serve}, {NULL, NULL}};
  if (StartServiceCtrlDispatcherW(table)) return 0;
  fputs("tranca-service.exe is started by Windows: tranca service install\n", stderr);
  return 1;
}
