@echo off
rem Sets TUNING to our JVM options, without those that would overrule the user's even from an earlier place.
rem The argument, if any, is the file of options that the JVM will read.
setlocal EnableExtensions EnableDelayedExpansion
set "GIVEN=- !JAVA_TOOL_OPTIONS! !JDK_JAVA_OPTIONS! !NATRIUM_JAVA_OPTS! !_JAVA_OPTIONS!"
set "DEFAULTS="
if "%~1"=="" goto choose
if not exist "%~1" goto choose
for /f "usebackq eol=# delims=" %%L in ("%~1") do set "GIVEN=!GIVEN! %%L"
for /f "usebackq tokens=1,2" %%A in ("%~1") do if "%%A"=="#default:" set "DEFAULTS=!DEFAULTS! %%B"

:choose
set "GIVEN=%GIVEN:"=%"
set "COLLECTOR=-XX:+UseSerialGC -XX:MaxNewSize=16m"
if not "%GIVEN:NewRatio=%"=="%GIVEN%" set "COLLECTOR=-XX:+UseSerialGC"
if not "%GIVEN:-UseSerialGC=%"=="%GIVEN%" set "COLLECTOR="
if not "%GIVEN:+UseG1GC=%"=="%GIVEN%" set "COLLECTOR="
if not "%GIVEN:+UseParallelGC=%"=="%GIVEN%" set "COLLECTOR="
if not "%GIVEN:+UseZGC=%"=="%GIVEN%" set "COLLECTOR="
if not "%GIVEN:+UseShenandoahGC=%"=="%GIVEN%" set "COLLECTOR="
if not "%GIVEN:+UseEpsilonGC=%"=="%GIVEN%" set "COLLECTOR="
set "TUNING=-XX:MetaspaceSize=64m -Dio.netty.jfr.enabled=false -XX:+ExitOnOutOfMemoryError -XX:CompileCommand=quiet"
set "TUNING=%TUNING% -XX:CompileCommand=exclude,java.util.concurrent.ThreadPoolExecutor::runWorker"
set "TUNING=%TUNING% -XX:CompileCommand=exclude,io.natrium.kernel.plugin.execution.PluginThreads::runTracked"
set "TUNING=%TUNING% --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -XX:+UseCompactObjectHeaders"
if defined COLLECTOR set "TUNING=%TUNING% %COLLECTOR%"
endlocal & set "TUNING=%TUNING%%DEFAULTS%"
exit /b 0
