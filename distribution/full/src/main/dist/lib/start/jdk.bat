@echo off
rem Sets JDK to the folder of the first JDK 25 or newer: NATRIUM_JAVA, runtime, JAVA_HOME, that of java of
rem the PATH, or one that an installer has put under Program Files. Leaves it undefined if there is none.
set "JDK="
if defined NATRIUM_JAVA call :consider "%NATRIUM_JAVA%"
call :consider "%HOME_DIR%\runtime"
if defined JAVA_HOME call :consider "%JAVA_HOME%"
for %%J in (java.exe) do call :consider "%%~dp$PATH:J.."
for %%V in (Java "Eclipse Adoptium" Microsoft "Amazon Corretto") do for /d %%D in ("%ProgramFiles%\%%~V\jdk*") do call :consider "%%~fD"
exit /b 0

:consider
if defined JDK exit /b 0
if not exist "%~1\bin\java.exe" exit /b 0
set "RELEASE=25"
if exist "%~1\release" for /f "usebackq tokens=1,2 delims==" %%A in ("%~1\release") do if "%%A"=="JAVA_VERSION" set RELEASE=%%B
for /f "delims=.-+" %%V in ("%RELEASE:"=%") do set "MAJOR=%%V"
if %MAJOR% GEQ 25 set "JDK=%~f1"
exit /b 0
