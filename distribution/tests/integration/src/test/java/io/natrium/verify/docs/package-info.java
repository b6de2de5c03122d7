/** Holds the documentation to the code: writes its reference tables, and tries its snippets. */
package io.natrium.verify.docs;
