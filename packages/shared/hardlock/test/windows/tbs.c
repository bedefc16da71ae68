/*
 * A tbs.dll for tests under Wine, whose own has no TPM behind it. It passes each command to swtpm at the port in
 * TRANCA_TBS_PORT, and refuses the calls that the reference of TBS forbids. It is compiled against the system's tbs.h.
 *
 * TRANCA_TBS_BLOCKED names a command code that is answered as Windows answers an account without the right to it.
 */
#include <winsock2.h>
#include <windows.h>
#include <tbs.h>
#include <stdlib.h>
#include <string.h>

#define HEAD_SIZE 10
#define TRANSIENT_KEYS 3
#define VERSION_20 2
#define INCLUDE_TPM_20 4

static UINT32 setting(const char *name) {
  char text[16];
  DWORD size = GetEnvironmentVariableA(name, text, sizeof text);
  return size > 0 && size < sizeof text ? strtoul(text, NULL, 0) : 0;
}

static UINT32 number_at(const BYTE *bytes) {
  return (UINT32)bytes[0] << 24 | bytes[1] << 16 | bytes[2] << 8 | bytes[3];
}

static BOOL receive(SOCKET tpm, BYTE *into, UINT32 size) {
  while (size > 0) {
    int count = recv(tpm, (char *)into, size, 0);
    if (count <= 0) return FALSE;
    into += count;
    size -= count;
  }
  return TRUE;
}

TBS_RESULT WINAPI Tbsi_Context_Create(const TBS_CONTEXT_PARAMS *params, TBS_HCONTEXT *context) {
  if (params == NULL || context == NULL) return TBS_E_BAD_PARAMETER;
  /* TBS_CONTEXT_PARAMS2 has its flags behind the version. Without includeTpm20, a TPM 2.0 is not found. */
  const UINT32 *words = (const UINT32 *)params;
  if (words[0] != VERSION_20 || !(words[1] & INCLUDE_TPM_20)) return TBS_E_TPM_NOT_FOUND;
  WSADATA started;
  if (WSAStartup(MAKEWORD(2, 2), &started) != 0) return TBS_E_INTERNAL_ERROR;
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(setting("TRANCA_TBS_PORT"))};
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  SOCKET tpm = socket(AF_INET, SOCK_STREAM, 0);
  if (address.sin_port == 0 || connect(tpm, (struct sockaddr *)&address, sizeof address) != 0) {
    closesocket(tpm);
    return TBS_E_TPM_NOT_FOUND;
  }
  *context = (TBS_HCONTEXT)tpm;
  return 0;
}

TBS_RESULT WINAPI Tbsip_Submit_Command(TBS_HCONTEXT context, TBS_COMMAND_LOCALITY locality, TBS_COMMAND_PRIORITY priority,
                                       const BYTE *command, UINT32 size, BYTE *result, UINT32 *result_size) {
  SOCKET tpm = (SOCKET)context;
  if (locality != TBS_COMMAND_LOCALITY_ZERO || priority != TBS_COMMAND_PRIORITY_NORMAL) return TBS_E_BAD_PARAMETER;
  if (size < HEAD_SIZE || number_at(command + 2) != size) return TBS_E_BAD_PARAMETER;
  if (*result_size < HEAD_SIZE) return TBS_E_INSUFFICIENT_BUFFER;
  if (number_at(command + 6) == setting("TRANCA_TBS_BLOCKED")) {
    static const BYTE blocked[HEAD_SIZE] = {0x80, 0x01, 0, 0, 0, HEAD_SIZE, 0x80, 0x28, 0x04, 0x00};
    memcpy(result, blocked, HEAD_SIZE);
    *result_size = HEAD_SIZE;
    return 0;
  }
  if (send(tpm, (const char *)command, size, 0) != (int)size || !receive(tpm, result, HEAD_SIZE)) return TBS_E_IOERROR;
  UINT32 needed = number_at(result + 2);
  BOOL fits = needed <= *result_size;
  *result_size = needed;
  if (!fits) return TBS_E_INSUFFICIENT_BUFFER;
  return receive(tpm, result + HEAD_SIZE, needed - HEAD_SIZE) ? 0 : TBS_E_IOERROR;
}

/* Frees the keys of the context, as TBS does. swtpm serves one connection at a time, so all loaded keys belong to it. */
TBS_RESULT WINAPI Tbsip_Context_Close(TBS_HCONTEXT context) {
  for (BYTE key = 0; key < TRANSIENT_KEYS; key++) {
    BYTE flush[] = {0x80, 0x01, 0, 0, 0, 14, 0, 0, 0x01, 0x65, 0x80, 0, 0, key}, result[HEAD_SIZE];
    UINT32 size = sizeof result;
    Tbsip_Submit_Command(context, TBS_COMMAND_LOCALITY_ZERO, TBS_COMMAND_PRIORITY_NORMAL, flush, sizeof flush, result, &size);
  }
  return closesocket((SOCKET)context) == 0 ? 0 : TBS_E_INTERNAL_ERROR;
}
