package io.natrium.kernel.account;

import io.natrium.spi.account.AccountImport;
import io.natrium.spi.subject.SubjectTransform;
import io.natrium.spi.subject.TransformException;

/**
 * Translates the subjects of an imported service into those of its account. Immutable.
 *
 * @param local pattern of the subjects here
 * @param remote the subject there if it is always the same, else null
 * @param transform null if the subjects are the same
 */
public record ServiceSubjects(String local, String remote, SubjectTransform transform) {

  public static ServiceSubjects of(AccountImport.Service service) throws TransformException {
    if (!ImportCheck.hasWildcard(service.subject())) {
      return new ServiceSubjects(service.to(), service.subject(), null);
    }
    if (service.subject().equals(service.to())) {
      return new ServiceSubjects(service.to(), null, null);
    }
    String there = SubjectTransform.pattern(service.subject());
    SubjectTransform back =
        SubjectTransform.reversible(there, SubjectTransform.numbered(service.to()));
    return new ServiceSubjects(SubjectTransform.pattern(service.to()), null, back.reverse());
  }

  public String remote(String subject) {
    if (remote != null) {
      return remote;
    }
    return transform == null ? subject : transform.apply(subject);
  }
}
