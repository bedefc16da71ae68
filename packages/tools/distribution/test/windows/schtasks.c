/* A stand-in for schtasks.exe, because Wine's creates tasks only from XML. It notes the command of each task in C:\tasks.txt. */
#include <stdio.h>
#include <string.h>

int main(int count, char **arguments) {
  FILE *tasks = fopen("C:\\tasks.txt", "a");
  if (tasks == NULL) return 1;
  for (int at = 1; at + 1 < count; at++) {
    if (strcmp(arguments[at], "/tr") == 0) fprintf(tasks, "%s\n", arguments[at + 1]);
  }
  return fclose(tasks) != 0;
}
