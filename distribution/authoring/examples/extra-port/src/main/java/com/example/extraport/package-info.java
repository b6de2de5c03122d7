/** A transport that serves clients on a TCP port of its own. */
package com.example.extraport;
