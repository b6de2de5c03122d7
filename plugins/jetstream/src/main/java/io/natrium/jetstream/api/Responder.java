package io.natrium.jetstream.api;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Finds the answers to requests. Thread: any; must not block. */
interface Responder {

  /** The endpoint of a subject without its prefix; empty if the account has none there. */
  Optional<Endpoints.Match> find(ApiAccount account, String subject);

  /** Begins to answer. A rejection is thrown, or fails the stage. */
  CompletionStage<Reply> answer(ApiAccount account, ApiRequest request, Endpoints.Match found);
}
